/** Publishes the npm packages with provenance, to the registry that npm is configured with. */
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { requireVariable, run, unlessMissing } from './programs.ts';
import type { Release } from './release.ts';
import { conflict, type Plan, type Step } from './step.ts';
import { isLatest, isStable } from './versions.ts';

/** npm attests the repository and the commit of the workflow that calls it, so these must be those of the release. */
function checkWorkflow({ destinations, commit }: Release): void {
  const { ACTIONS_ID_TOKEN_REQUEST_URL, GITHUB_SERVER_URL, GITHUB_REPOSITORY, GITHUB_SHA } = process.env;
  if (!ACTIONS_ID_TOKEN_REQUEST_URL)
    throw new Error("npm's provenance needs a job of GitHub Actions with the permission id-token: write.");
  const running = `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}@${GITHUB_SHA}`;
  const built = `${destinations.repository}@${commit}`;
  if (running !== built) throw new Error(`npm would attest ${running}, but the release was built from ${built}.`);
}

export async function planPackages(release: Release, scratch: string): Promise<Plan> {
  checkWorkflow(release);
  requireVariable('NPM_TOKEN');
  const registry = (await run('npm', ['config', 'get', 'registry'])).trim().replace(/\/?$/, '/');
  const config = join(scratch, 'npmrc');
  writeFileSync(config, `${registry.replace(/^\w+:/, '')}:_authToken=\${NPM_TOKEN}\n`);
  const options = ['--registry', registry, '--userconfig', config, '--prefer-online'];
  const npm = (...args: readonly string[]): Promise<string> => run('npm', [...args, ...options], { cwd: scratch });
  const view = async (spec: string, field: string): Promise<string[]> => {
    const json = await unlessMissing(npm('view', spec, field, '--json'), /\bE404\b/);
    return json?.trim() ? [JSON.parse(json)].flat() : [];
  };

  await npm('whoami');
  const uploads: Step[] = [];
  for (const { name, version, tarball } of release.packages) {
    const path = join(release.directory, tarball);
    const integrity = `sha512-${hash('sha512', readFileSync(path), 'base64')}`;
    const [published] = await view(`${name}@${version}`, 'dist.integrity');
    if (published === integrity) continue;
    if (published !== undefined) throw conflict(`${name}@${version}`, published, integrity);

    // npm sets a tag with every version.
    let tag = 'next';
    if (isStable(release.version)) tag = isLatest(version, await view(name, 'versions')) ? 'latest' : 'backport';
    uploads.push({
      title: `publish ${name}@${version} with the tag ${tag}`,
      run: () => npm('publish', path, '--provenance', '--access', 'public', '--tag', tag),
    });
  }

  return { uploads, announcements: [] };
}
