/** Issues the nodes' TLS certificates. Every change to a node's Secret includes a new certificate, so the serial number that a node presents shows which version of the Secret it has loaded. */
import { POD, SECRET } from '../../kinds.ts';
import { annotationOf, type DataObject, digestOf, type ObjectMeta, type Texts } from '../../objects.ts';
import { secretText } from '../../secrets.ts';
import { trustBundleOf } from '../authority.ts';
import { isBroker, type LedgerNode } from '../ledger.ts';
import { find, type View } from '../observed.ts';
import { isRunning, podOf } from '../pods.ts';
import { hostsOf } from '../render/addresses.ts';
import { listenerKeyFile } from '../render/node-config.ts';
import { rendered } from '../render/rendered.ts';
import { DAY_MS } from '../spec/cluster-spec.ts';
import { isSettled } from './restart-reasons.ts';
import { applying, type Phase, step } from './step.ts';

/** The annotations on a node's Secret. The serial number is also put on the pod, because a change to the pod makes the kubelet refresh the mounted files at once. */
export const SERIAL = 'skarab.io/serial';
export const NOT_AFTER = 'skarab.io/not-after';
const INPUTS = 'skarab.io/inputs';
const HOSTS = 'skarab.io/hosts';

export function isDue({ observed }: View, notAfterMs: number, renewalMs: number): boolean {
  const leftMs = notAfterMs - observed.nowMs;
  return leftMs < renewalMs && (observed.isInMaintenanceWindow || leftMs < DAY_MS);
}

/** Updates the labels, annotations and owner of a Secret without changing its data. */
export function relabel(view: View, metadata: ObjectMeta): Phase {
  const data = find(view.observed, SECRET, metadata.name)?.data;
  return applying(view, data === undefined ? [] : [rendered(SECRET, metadata, { data })]);
}

const secretOf = ({ spec, observed }: View, node: LedgerNode) => find(observed, SECRET, spec.names.pod(node));
const hostsIn = (secret: DataObject | undefined): string[] => annotationOf(secret, HOSTS)?.split(',') ?? [];

/** Returns the signer, trust bundles and listener keys that go into a node's Secret, with a digest of them. Returns undefined until both CAs exist. */
function inputsOf({ observed }: View, node: LedgerNode) {
  const [cluster, clients] = [observed.authorities.cluster.state, observed.authorities.clients.state];
  if (cluster === undefined || clients === undefined) return undefined;
  const own = isBroker(node) ? [...observed.listenerKeys] : [];
  const signer = {
    ...cluster.current,
    chain: cluster.current.chain.filter(({ notAfterMs }) => notAfterMs > observed.nowMs),
  };
  const trust = { 'cluster-ca.crt': trustBundleOf(cluster), 'clients-ca.crt': trustBundleOf(clients) };
  const keys = Object.fromEntries(own.map(([name, { key, chain }]) => [listenerKeyFile(name), `${key}\n${chain}`]));
  const digest = digestOf([signer.chain, trust, own.map(([name, { chain }]) => [name, chain])]);
  return { signer, files: { ...trust, ...keys }, digest };
}

/** Whether the node's Secret has the current trust bundles and listener keys, and a certificate that covers all of the node's host names. */
export function isCertified(view: View, node: LedgerNode): boolean {
  const secret = secretOf(view, node);
  const digest = inputsOf(view, node)?.digest;
  return (
    digest !== undefined &&
    annotationOf(secret, INPUTS) === digest &&
    new Set(hostsOf(view, node)).isSubsetOf(new Set(hostsIn(secret)))
  );
}

export function usesNewestCertificate(view: View, node: LedgerNode): boolean {
  const isLoaded = view.observed.serials.get(node.id) === annotationOf(secretOf(view, node), SERIAL);
  return isLoaded && isRunning(podOf(view, node)) && isCertified(view, node);
}

export function* certifyNode(view: View, node: LedgerNode): Phase {
  const { names, authorities } = view.spec;
  const inputs = inputsOf(view, node);
  if (inputs === undefined) return;
  const [name, secret, pod] = [names.pod(node), secretOf(view, node), podOf(view, node)];
  const metadata = (annotations: Texts) => ({ name, labels: names.labels(node), annotations });
  const isExpiring = isDue(view, Date.parse(annotationOf(secret, NOT_AFTER) ?? ''), authorities.cluster.renewalMs);
  if (isExpiring || !isCertified(view, node)) {
    // Until it restarts, a node still advertises its old host names and reads the keys of its old listeners. So these are dropped only by a later renewal, when no restart is pending.
    const isPruned = (isExpiring || annotationOf(secret, INPUTS) !== inputs.digest) && isSettled(view);
    const hosts = [...new Set([...hostsOf(view, node), ...(isPruned ? [] : hostsIn(secret))])];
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
    [INPUTS, HOSTS, SERIAL, NOT_AFTER].map((key) => [key, annotationOf(secret, key) ?? '']),
  );
  yield* relabel(view, metadata(kept));
  const annotations = { [SERIAL]: kept[SERIAL]! };
  if (pod !== undefined && annotationOf(pod, SERIAL) !== kept[SERIAL])
    yield step(`Notify ${name} of its certificate`, { type: 'annotate', kind: POD, object: pod, annotations });
}
