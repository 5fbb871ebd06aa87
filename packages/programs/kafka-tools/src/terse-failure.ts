/** An error that a tool of Kafka prints without a stack or a prefix before it exits with code 1. */
export class TerseFailure extends Error {
  override readonly name = 'TerseFailure';
}
