/** The deprecated URI and option classes of the first release, as immutable adapters to the current ones. */
package org.larchmq.jms.options;
