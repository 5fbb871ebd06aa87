/**
 * Issues the nodes' TLS certificates.
 *
 * Every change to a node's Secret includes a new certificate. The serial number that a node presents therefore shows
 * which version of the Secret the node has loaded.
 */
import { POD, SECRET } from '../../kinds.ts';
import { annotationOf, type DataObject, digestOf, type ObjectMeta, type StringMap } from '../../objects.ts';
import { secretText } from '../../secrets.ts';
import { issuersOf } from '../certificate-authority.ts';
import { isBroker, type NodeState } from '../cluster-state.ts';
import { type ClusterView, find } from '../observed.ts';
import { isRunning, podOf } from '../pods.ts';
import { subjectAltNames } from '../render/addresses.ts';
import { listenerKeyFile, NODE_KEY_FILE } from '../render/node-config.ts';
import { rendered } from '../render/rendered.ts';
import { DAY_MS } from '../spec/cluster-spec.ts';
import { isSettled } from './restart-reasons.ts';
import { applySteps, type Phase, step } from './step.ts';

/**
 * The annotations on a node's Secret. The serial number is also put on the pod as an annotation, because any change to
 * a pod makes the kubelet refresh its mounted files at once.
 */
export const SERIAL = 'skarab.io/serial';
export const NOT_AFTER = 'skarab.io/not-after';
/** An annotation with a digest of the public part of a generated Secret, which reveals edits by others. */
export const CONTENT = 'skarab.io/content';
const INPUTS = 'skarab.io/inputs';
const HOSTS = 'skarab.io/hosts';

export function isRenewalDue({ observed }: ClusterView, notAfterMs: number, renewalMs: number): boolean {
  const leftMs = notAfterMs - observed.nowMs;
  return leftMs < renewalMs && (observed.isInMaintenanceWindow || leftMs < DAY_MS);
}

/** Updates the labels, annotations and owner of a Secret without changing its data. */
export function relabel(view: ClusterView, metadata: ObjectMeta): Phase {
  const data = find(view.observed, SECRET, metadata.name)?.data;
  return applySteps(view, data === undefined ? [] : [rendered(SECRET, metadata, { data })]);
}

const secretOf = ({ spec, observed }: ClusterView, node: NodeState) => find(observed, SECRET, spec.names.pod(node));
const hostsIn = (secret: DataObject | undefined): string[] => annotationOf(secret, HOSTS)?.split(',') ?? [];

/**
 * Returns the signer, trust bundles and listener keys that go into a node's Secret, with a digest of them. Returns
 * undefined until both CAs exist.
 */
function collectSecretInputs({ observed }: ClusterView, node: NodeState) {
  const cluster = observed.certificateAuthorities.cluster.state;
  const clients = observed.certificateAuthorities.clients.state;
  if (cluster === undefined || clients === undefined) return undefined;
  const own = isBroker(node) ? [...observed.listenerKeys] : [];
  const signer = {
    ...cluster.current,
    chain: cluster.current.chain.filter(({ notAfterMs }) => notAfterMs > observed.nowMs),
  };
  const trust = { 'cluster-ca.crt': issuersOf(cluster), 'clients-ca.crt': issuersOf(clients) };
  const keys = Object.fromEntries(own.map(([name, { key, chain }]) => [listenerKeyFile(name), `${key}\n${chain}`]));
  const digest = digestOf([signer.pem, signer.chain, trust, own.map(([name, { chain }]) => [name, chain])]);
  return { signer, files: { ...trust, ...keys }, digest };
}

/**
 * Whether the node's Secret has the current trust bundles and listener keys, and a certificate that covers all of the
 * node's host names.
 */
export function hasCurrentSecret(view: ClusterView, node: NodeState): boolean {
  const secret = secretOf(view, node);
  const inputs = collectSecretInputs(view, node);
  const [key, chain] = ['key', 'crt'].map((part) => secretText(secret, `${view.spec.names.pod(node)}.${part}`));
  return (
    inputs !== undefined &&
    annotationOf(secret, INPUTS) === inputs.digest &&
    annotationOf(secret, CONTENT) === digestOf(chain) &&
    Object.entries({ ...inputs.files, [NODE_KEY_FILE]: `${key}${chain}` }).every(
      ([file, text]) => secretText(secret, file) === text,
    ) &&
    new Set(subjectAltNames(view, node)).isSubsetOf(new Set(hostsIn(secret)))
  );
}

export function usesNewestCertificate(view: ClusterView, node: NodeState): boolean {
  const isLoaded = view.observed.serials.get(node.id) === annotationOf(secretOf(view, node), SERIAL);
  return isLoaded && isRunning(podOf(view, node)) && hasCurrentSecret(view, node);
}

export function* reconcileNodeSecret(view: ClusterView, node: NodeState): Phase {
  const { names, certificateAuthorities } = view.spec;
  const inputs = collectSecretInputs(view, node);
  if (inputs === undefined) return;

  const name = names.pod(node);
  const secret = secretOf(view, node);
  const pod = podOf(view, node);
  const metadata = (annotations: StringMap) => ({ name, labels: names.labels(node), annotations });
  const isExpiring = isRenewalDue(
    view,
    Date.parse(annotationOf(secret, NOT_AFTER) ?? ''),
    certificateAuthorities.cluster.renewalMs,
  );

  if (isExpiring || !hasCurrentSecret(view, node)) {
    // Keep old host names and listener keys in the Secret, because the node still uses them until it restarts. A later
    // certificate renewal drops them, when no restart is pending.
    const isPruned = (isExpiring || annotationOf(secret, INPUTS) !== inputs.digest) && isSettled(view);
    const hosts = [...new Set([...subjectAltNames(view, node), ...(isPruned ? [] : hostsIn(secret))])];
    const earlier = Object.keys(secret?.data ?? {}).filter((file) => file.startsWith('listener-') && !isPruned);
    const files = { ...Object.fromEntries(earlier.map((file) => [file, secretText(secret, file)!])), ...inputs.files };
    const annotations = { [INPUTS]: inputs.digest, [HOSTS]: hosts.join() };

    return yield step(`Issue a certificate for ${name}`, {
      type: 'certify',
      metadata: metadata(annotations),
      signer: inputs.signer,
      hosts,
      files,
    });
  }

  const kept = Object.fromEntries(
    [INPUTS, HOSTS, SERIAL, NOT_AFTER, CONTENT].map((key) => [key, annotationOf(secret, key) ?? '']),
  );
  yield* relabel(view, metadata(kept));
  const annotations = { [SERIAL]: kept[SERIAL]! };
  if (pod !== undefined && annotationOf(pod, SERIAL) !== kept[SERIAL])
    yield step(`Notify ${name} of its certificate`, { type: 'annotate', kind: POD, object: pod, annotations });
}
