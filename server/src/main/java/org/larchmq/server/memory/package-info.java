/** Measures the memory of the broker's process. */
package org.larchmq.server.memory;
