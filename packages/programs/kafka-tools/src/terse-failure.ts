/**
 * An error that Kafka's tools print as a bare message, without a stack trace or a prefix. The tool then exits with
 * code 1.
 */
export class TerseFailure extends Error {
  override readonly name = 'TerseFailure';
}
