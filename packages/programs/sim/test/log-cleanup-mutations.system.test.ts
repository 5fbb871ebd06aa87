/**
 * Checks that the simulator detects former bugs in retention, compaction and moves.
 */
import { ReusedMemory } from '@skarab/base';
import { DirectoryMover } from '@skarab/broker/testing';
import { LogCleaner, LogManager, type LogManagerOptions, PartitionLog } from '@skarab/log';
import { patch, testMutations } from './mutation.ts';

const { hold, release } = ReusedMemory.prototype;
const { open } = LogManager;
const { start, updateConfig } = LogManager.prototype;
const { deleteOldSegments } = PartitionLog.prototype;

/** Reuses memory as soon as its first holder has released it. */
function releaseEarly(): () => void {
  const undo = patch(ReusedMemory.prototype, 'hold', function (this: ReusedMemory) {
    if (!this.isHeld) hold.call(this);
  });
  const undoToo = patch(ReusedMemory.prototype, 'release', function (this: ReusedMemory) {
    if (this.isHeld) release.call(this);
  });
  return () => {
    undoToo();
    undo();
  };
}

/** Loads logs with the broker's defaults, and starts retention and compaction before the first metadata is applied. */
function startByDefaults(): () => void {
  const undo = patch(LogManager, 'open', async (options: LogManagerOptions) => {
    let isLoaded = false;
    const configFor: LogManagerOptions['configFor'] = (topic) => {
      const config = options.configFor(topic);
      return isLoaded ? config : { ...config, compact: true, delete: true, retentionMs: 200 };
    };
    const manager = await open.call(LogManager, { ...options, configFor });
    isLoaded = true;
    start.call(manager);
    return manager;
  });
  const undoToo = patch(LogManager.prototype, 'start', () => {});
  return () => {
    undoToo();
    undo();
  };
}

/** Lets retention consider records that are not replicated or not even written yet. */
function deleteTooMuch(): () => void {
  return patch(PartitionLog.prototype, 'deleteOldSegments', function (this: PartitionLog) {
    const { state } = this;
    const { highWatermark } = state;
    state.highWatermark = state.stagedEndOffset;
    const count = deleteOldSegments.call(this);
    state.highWatermark = highWatermark;
    return count;
  });
}

/** Future logs keep their initial configuration. */
function forgetCopies(): () => void {
  return patch(
    LogManager.prototype,
    'updateConfig',
    function (this: LogManager, ...[topicPartition, config]: Parameters<LogManager['updateConfig']>) {
      const future = this.getFuture(topicPartition);
      if (future === undefined) updateConfig.call(this, topicPartition, config);
    },
  );
}

testMutations({
  'request memory is reused while a batch is waiting to be written': {
    scenarios: ['log-cleanup'],
    firstSeed: 6,
    make: releaseEarly,
  },
  'logs are loaded and cleaned with the defaults of the broker': {
    scenarios: ['log-cleanup'],
    make: startByDefaults,
  },
  'retention deletes staged records': { scenarios: ['log-cleanup'], make: deleteTooMuch },
  'a leader epoch starts before unsynced records': {
    scenarios: ['log-cleanup'],
    firstSeed: 61,
    make: () =>
      patch(PartitionLog.prototype, 'startLeaderEpoch', function (this: PartitionLog, epoch: number) {
        this.assignEpochStartOffset(epoch, this.logEndOffset);
        return this.logEndOffset;
      }),
  },
  'a log is compacted while it moves to another directory': {
    scenarios: ['directory-moves'],
    firstSeed: 52,
    make: () => {
      const undo = patch(LogCleaner.prototype, 'abortAndPauseCleaning', async () => {});
      const undoToo = patch(LogCleaner.prototype, 'resumeCleaning', () => {});
      return () => {
        undoToo();
        undo();
      };
    },
  },
  'a configuration change during a move is ignored': {
    scenarios: ['directory-moves'],
    firstSeed: 15,
    make: forgetCopies,
  },
  'an interrupted move is not continued': {
    scenarios: ['directory-moves'],
    firstSeed: 5,
    make: () => patch(DirectoryMover.prototype, 'resume', () => {}),
  },
});
