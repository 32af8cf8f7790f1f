/** The deprecated destination classes of the first release, as immutable adapters to the current ones. */
package org.larchmq.jms.message;
