/** `--list`, `--add` and `--remove` of `skarab acls`. */

import type { Acl, AclFilter } from '@skarab/client';
import { type AdminCluster, allResults, createAcls, deleteAcls, describeAcls } from '@skarab/client/admin';
import { UsageError } from '@skarab/command-line';
import {
  type AclEntry,
  type AclResource,
  type AclRule,
  entryText,
  principalsIn,
  resourceText,
  selectedPatternType,
  selectedResources,
  selectedRules,
} from './acl-rules.ts';
import type { AclsContext } from './acls-options.ts';

const entryLines = (entries: readonly AclEntry[]): string => entries.map((entry) => `\t${entryText(entry)}`).join('\n');

const filterOf = ({ resourceType, name, patternType }: AclResource): object => ({
  resourceType,
  resourceName: name,
  patternType,
});

/** Returns the ACLs of the resources that match, or of all resources. */
async function rulesOf(client: AdminCluster, resource?: AclResource): Promise<AclRule[]> {
  const acls = (await describeAcls(client, resource && filterOf(resource))).map(
    ({ resourceType, resourceName: name, patternType, ...entry }) => ({
      resource: { resourceType, name, patternType },
      entry,
    }),
  );
  return [...Map.groupBy(acls, (acl) => resourceText(acl.resource)).values()].map((own) => ({
    resource: own[0]!.resource,
    entries: own.map(({ entry }) => entry),
  }));
}

export async function addAcls({ args, stdout, connect }: AclsContext): Promise<void> {
  const patternType = selectedPatternType(args);
  if (patternType !== 'LITERAL' && patternType !== 'PREFIXED')
    throw new UsageError(`A '--resource-pattern-type' value of '${patternType}' is not valid when adding acls.`);

  const rules = selectedRules(args);
  if (rules.some(({ entries }) => entries.length === 0))
    throw new UsageError('You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.');
  const client = await connect();

  for (const { resource, entries } of rules) {
    const present = new Set((await rulesOf(client, resource)).flatMap((rule) => rule.entries.map(entryText)));
    for (const entry of entries.filter((one) => present.has(entryText(one))))
      stdout.write(`Acl (pattern=${resourceText(resource)}, entry=${entryText(entry)}) already exists.\n`);
    const added = entries.filter((entry) => !present.has(entryText(entry)));
    if (added.length === 0) continue;

    stdout.write(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${entryLines(added)}\n\n`);
    allResults(
      await createAcls(
        client,
        added.map((entry) => ({ ...filterOf(resource), ...entry }) as Acl),
      ),
    );
  }
}

export async function removeAcls(context: AclsContext): Promise<void> {
  const { args, stdout, connect, readLines } = context;
  const rules = selectedRules(args);
  const client = await connect();
  const answers = readLines()[Symbol.asyncIterator]();

  for (const rule of rules) {
    const filter = `resource filter \`${resourceText(rule.resource)}\`? (y/n)`;
    const question =
      rule.entries.length === 0
        ? `Are you sure you want to delete all ACLs for ${filter}`
        : `Are you sure you want to remove ACLs: \n ${entryLines(rule.entries)}\n from ${filter}`;
    if (!args.has('force')) {
      stdout.write(`${question}\n`);
      if ((await answers.next()).value?.toLowerCase() !== 'y') continue;
    }

    const entries = rule.entries.length === 0 ? [{}] : rule.entries;
    const filters = entries.map((entry) => ({ ...filterOf(rule.resource), ...entry }) as AclFilter);
    allResults(await deleteAcls(client, filters));
  }
}

export async function listAcls(context: AclsContext): Promise<void> {
  const { args, stdout, connect } = context;
  const principals = principalsIn(args.values('principal'));
  const resources = selectedResources(args);
  const client = await connect();
  const found = resources.length === 0 ? await rulesOf(client) : [];
  for (const resource of resources) found.push(...(await rulesOf(client, resource)));

  // Several of the given resources can match the same ACLs.
  const rules = [...new Map(found.map((rule) => [resourceText(rule.resource), rule])).values()];
  if (principals.length === 0) printRules(rules, context);

  for (const principal of new Set(principals)) {
    if (!args.has('json')) stdout.write(`ACLs for principal \`${principal}\`\n`);
    const own = rules.map(({ resource, entries }) => ({
      resource,
      entries: entries.filter((entry) => entry.principal === principal),
    }));
    printRules(
      own.filter(({ entries }) => entries.length > 0),
      context,
    );
  }
}

function printRules(rules: readonly AclRule[], { args, stdout }: AclsContext): void {
  for (const { resource, entries } of rules) {
    if (args.has('json')) for (const entry of entries) stdout.write(`${JSON.stringify({ ...resource, ...entry })}\n`);
    else stdout.write(`Current ACLs for resource \`${resourceText(resource)}\`:\n${entryLines(entries)}\n\n`);
  }
}
