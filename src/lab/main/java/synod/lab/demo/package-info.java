/** The demo: five nodes, concurrent clients and chaos. */
package synod.lab.demo;
