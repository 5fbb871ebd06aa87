/** Accepts the loss of metadata on a stopped controller. Without a quorum, there is no cluster to send a request to. */
import { StateError } from '@skarab/base';
import { type ProgramContext, parseOptions } from '@skarab/command-line';
import { forgetCommittedOffset, raftLogDirectory } from '@skarab/raft';
import { DiskStorage } from '@skarab/storage';
import { loadConfig } from '../commands/load-config.ts';
import { nodeOptions } from '../commands/node-options.ts';

interface MetadataLossRequest {
  /** The path of the controller's properties. */
  readonly config: string;
  readonly isDryRun: boolean;
  readonly isJson: boolean;
}

/** @throws StateError if the node is running, or has no metadata log. */
export async function acceptMetadataLoss(
  { config, isDryRun, isJson }: MetadataLossRequest,
  { stdout, env }: ProgramContext,
): Promise<number> {
  const { nodeId, metadataLogDir } = await loadConfig({ ...parseOptions(nodeOptions, [], env), config }, env);
  const directory = raftLogDirectory(metadataLogDir);
  const storage = new DiskStorage();
  if (storage.status(directory) === null)
    throw new StateError(`${directory} does not exist; run this command on the controller`);
  const release = storage.lock(metadataLogDir, '.lock');
  if (release === null) throw new StateError(`node ${nodeId} is running; stop it first`);
  try {
    if (!isDryRun) forgetCommittedOffset(storage, directory);
  } finally {
    release();
  }

  const text = `Node ${nodeId} ${isDryRun ? 'would' : 'will'} start with the metadata in ${directory}. Later changes of topics, configurations and ACLs may be lost.`;
  stdout.write(`${isJson ? JSON.stringify({ nodeId, directory, isDryRun }) : text}\n`);
  return 0;
}
