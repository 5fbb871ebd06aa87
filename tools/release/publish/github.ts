/** Reaches the repository of a release with gh and git. Both take the token from gh's variables. */
import type { Destinations } from './destinations.ts';
import { run } from './programs.ts';

export function gh({ repository }: Destinations, ...args: readonly string[]): Promise<string> {
  const { host, pathname } = new URL(repository);
  return run('gh', args, { env: { GH_HOST: host, GH_REPO: host + pathname } });
}

/** `path` is below that of the repository, such as `releases`. */
export function callApi(destinations: Destinations, path: string, ...options: readonly string[]): Promise<string> {
  return gh(destinations, 'api', `repos${new URL(destinations.repository).pathname}/${path}`, ...options);
}

export function git(directory: string, ...args: readonly string[]): Promise<string> {
  const config = ['credential.helper=!gh auth git-credential', 'user.name=Skarab', 'user.email=release@skarab.invalid'];
  const env = { GIT_TERMINAL_PROMPT: '0' };
  return run('git', [...config.flatMap((setting) => ['-c', setting]), ...args], { cwd: directory, env });
}

/** @throws Error unless the repository has the tag at this commit. */
export async function checkTag({ repository }: Destinations, tag: string, commit: string): Promise<void> {
  const lines = await git('.', 'ls-remote', `${repository}.git`, `refs/tags/${tag}`, `refs/tags/${tag}^{}`);
  // For an annotated tag, the last line has the commit.
  const tagged = lines.trim().split('\n').at(-1)!.split('\t')[0];
  if (!tagged) throw new Error(`${repository} has no tag ${tag}. Push it first.`);
  if (tagged !== commit) throw new Error(`The tag ${tag} is at ${tagged}, but the release was built from ${commit}.`);
}
