/**
 * Reports an uncaught error before the process exits, in one sentence instead of Node's excerpt of the source.
 *
 * Acknowledged records survive, as after kill -9. Source: org.apache.kafka.server.fault.ProcessTerminatingFaultHandler.
 */
import { errorPlace, errorText, type Output } from '@skarab/command-line';

/** Prints the error. Unless the output is a terminal, it also prints where in the code the error occurred. */
export function reportFault(error: unknown, output: Output): void {
  const place = output.isTTY === true ? undefined : errorPlace(error);
  const tail = place === undefined ? '' : `\n  ${place}`;
  output.write(`Unexpected error, exiting: ${errorText(error)}${tail}\n`);
}

/**
 * Listens for the errors of standard output. Lines are dropped until the disk has room; any other error is uncaught.
 */
export function ignoreFullDisk(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOSPC' && error.code !== 'EDQUOT') throw error;
}
