/** The store's data model: commands, queries, results, permissions and limits. */
@NullMarked
package synod.model;

import org.jspecify.annotations.NullMarked;
