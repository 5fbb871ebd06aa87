/** An invalid command line. The program prints how to get help and exits with code 2. */
import { KafkaError } from '@skarab/base';

export class UsageError extends KafkaError {
  override readonly name = 'UsageError';

  constructor(message: string) {
    super('USAGE', message);
  }
}
