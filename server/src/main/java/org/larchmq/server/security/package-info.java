/**
 * Who may connect to a broker that runs as a server: the file of users and roles, passwords, certificates, the secret of the
 * data directory's owner, and the audit file.
 *
 * <p>Called by: the cli package, and the broker through its Authenticator. Calls: broker-core's access room, SCRAM,
 * snakeyaml-engine. Threads: any; hashing, watching the file and writing the audit each have threads of their own. Start
 * reading at {@link org.larchmq.server.security.Security}.
 */
package org.larchmq.server.security;
