/**
 * The release of Apache Kafka whose protocol, files, tools and behaviour Skarab implements. The generators and the test
 * harness read it too. CONTRIBUTING.md describes how to follow a new release.
 */
export const KAFKA_VERSION = '4.4.0';
