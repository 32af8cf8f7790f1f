/**
 * Who may do what: users, roles, permissions and limits as immutable values, and the ports through which they are changed
 * and their use is recorded. The rules are enforced in the rooms above.
 *
 * <p>Called by: the rooms above, protocols and the administration. Calls: nothing of the broker. Threads: any. Start reading
 * at {@link org.larchmq.broker.access.AccessRules#decide}.
 */
package org.larchmq.broker.access;
