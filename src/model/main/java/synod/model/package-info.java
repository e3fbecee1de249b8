/** The store's data model: commands, queries, results, permissions and limits. */
package synod.model;
