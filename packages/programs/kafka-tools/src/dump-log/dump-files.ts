/** Dumps each file according to its type. Afterwards it lists the problems that it has found. */

import { basename, normalize } from 'node:path';
import { CorruptDataError } from '@skarab/base';
import { decodeSnapshot } from '@skarab/log';
import { decrementSequence } from '@skarab/records';
import { readBytes } from '../input-file.ts';
import { type Outputs, outputsOf } from '../json-output.ts';
import { dumpOffsetIndex, dumpTimeIndex, dumpTransactionIndex } from './dump-indexes.ts';
import type { DumpLogContext } from './dump-log-options.ts';
import { dumpSegment } from './dump-segment.ts';
import { Findings, fieldTexts, optionalText, type PrintEntry } from './findings.ts';

export function dumpFiles(given: DumpLogContext): void {
  const { text, printJson } = outputsOf(given);
  const context = { ...given, stdout: text };
  const { args, stdout, stderr } = context;
  const findings = new Findings();

  for (const name of args.value('files')!.split(',')) {
    const file = normalize(name);
    stdout.write(`Dumping ${file}\n`);

    const printEntry: PrintEntry = (fields) => {
      stdout.write(`${fieldTexts(fields)}\n`);
      printJson({ file, ...fields });
    };

    switch (/\.[^.]*$/.exec(basename(file))?.[0]) {
      case '.log':
      case '.checkpoint':
        dumpSegment(file, context, findings, printJson);
        break;
      case '.index':
        dumpOffsetIndex(file, context, findings, printEntry);
        break;
      case '.timeindex':
        dumpTimeIndex(file, context, findings, printEntry);
        break;
      case '.txnindex':
        dumpTransactionIndex(file, printEntry);
        break;
      case '.snapshot':
        dumpProducers(file, context, printJson);
        break;
      default:
        stderr.write(`Ignoring unknown file ${file}\n`);
    }
  }

  findings.print(stderr);
}
function dumpProducers(file: string, { stdout, stderr }: DumpLogContext, printJson: Outputs['printJson']): void {
  try {
    for (const producer of decodeSnapshot(readBytes(file), file)) {
      const { producerId, producerEpoch, coordinatorEpoch, currentTxnFirstOffset, lastTimestamp, batches } = producer;
      const [batch] = batches;
      const fields = {
        producerId,
        producerEpoch,
        coordinatorEpoch,
        currentTxnFirstOffset: optionalText(currentTxnFirstOffset),
        lastTimestamp,
        ...(batch && {
          firstSequence: decrementSequence(batch.lastSequence, batch.offsetDelta),
          lastSequence: batch.lastSequence,
          lastOffset: batch.lastOffset,
          offsetDelta: batch.offsetDelta,
          timestamp: batch.timestamp,
        }),
      };
      stdout.write(`${fieldTexts(fields)}\n`);
      printJson({ file, ...fields, currentTxnFirstOffset });
    }
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
    stderr.write(`${error.message}\n`);
  }
}
