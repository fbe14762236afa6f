/**
 * Keeps election records in ZooKeeper. Start with {@code ZookeeperBackend}.
 *
 * <h2>Setup</h2>
 *
 * <ul>
 *   <li>Entry points: {@code ZookeeperProvider}, {@code ZookeeperBackend}
 *   <li>Settings: {@code ZookeeperSettings}, {@code ClientSetup}, {@code ClientVersion}
 *   <li>Security: {@code SaslSetup}, {@code ClientCertificate}, {@code NamespaceAccess}, {@code
 *       NewZnodeAcl}
 * </ul>
 *
 * <h2>Records</h2>
 *
 * <ul>
 *   <li>Paths and content: {@code Layout}
 *   <li>Reads: {@code ZnodeReader}, {@code VersionCache}, {@code ReadBatcher}, {@code
 *       RecordListing}
 *   <li>Writes: {@code ConditionalWrite}, {@code WriteBatcher}
 *   <li>Hints: {@code RecordWatches}
 * </ul>
 *
 * <h2>The connection</h2>
 *
 * <ul>
 *   <li>Sessions and their requests: {@code ZookeeperConnection}, {@code ZookeeperSession}, {@code
 *       MultiSender}, {@code ZookeeperThreads}
 *   <li>Which server to try next, and when: {@code ServerRotation}, {@code ServerOrder}, {@code
 *       ReconnectBackoff}, {@code NameLookups}
 *   <li>Messages: {@code ConnectionLog}, {@code ZookeeperErrors}, {@code TlsProbe}
 * </ul>
 *
 * <h2>Servers outside the ensemble</h2>
 *
 * <ul>
 *   <li>The decision, a pure function: {@code EnsembleRules}, {@code EnsembleState}, {@code
 *       ServerAnswer}
 *   <li>Its requests and effects: {@code EnsembleCheck}, {@code RoleSurvey}, {@code NamespaceWatch}
 * </ul>
 */
@NullMarked
package io.primacy.election.zookeeper;

import org.jspecify.annotations.NullMarked;
