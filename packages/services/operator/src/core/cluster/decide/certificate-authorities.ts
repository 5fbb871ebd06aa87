/**
 * Creates, renews and replaces the cluster CA and the clients CA.
 *
 * Nodes load a changed Secret at different times. If one node presented a certificate from a new CA key before the
 * others trusted that key, replication and the quorum would break. So a replacement has three steps, and the second and
 * the third wait until every node presents the certificate from its newest Secret.
 *
 * For example, key 0 of the cluster CA is replaced by key 1:
 *
 *     step   nodes trust   node certificates are signed by
 *     1      0 and 1       0
 *     2      1 and 0       1
 *     3      1             1
 *
 * The operator cannot see what clients have loaded. So the old key of the clients CA stays trusted for `renewalDays`
 * (30 by default), or until it expires.
 */
import { SECRET } from '../../kinds.ts';
import { annotationOf, digestOf, isAnnotated, type ObjectMeta, type StringMap } from '../../objects.ts';
import { isUpToDate, withOwnership } from '../../ownership.ts';
import { secretData, secretText } from '../../secrets.ts';
import { buildMetadata, type MetadataTemplate } from '../../templates.ts';
import { type CertificateAuthority, trustBundleOf } from '../certificate-authority.ts';
import type { CaName } from '../names.ts';
import { type ClusterView, find } from '../observed.ts';
import { isReady, podOf } from '../pods.ts';
import { rendered } from '../render/rendered.ts';
import { CONTENT, isRenewalDue, relabel, usesNewestCertificate } from './certificates.ts';
import {
  applySteps,
  type Phase,
  progress,
  REQUEST_GRACE_MS,
  type Step,
  step,
  stepWithEvent,
  wait,
  warn,
} from './step.ts';

const FORCE_RENEW = 'strimzi.io/force-renew';
const FORCE_REPLACE = 'strimzi.io/force-replace';
const DROP_OLD = 'skarab.io/drop-old-clients-ca';
const CA_NAMES = ['cluster', 'clients'] as const;

function secretMetadata(
  { spec }: ClusterView,
  which: CaName,
  name: string,
  annotations: StringMap = {},
  template?: MetadataTemplate,
): ObjectMeta {
  const metadata = buildMetadata(name, spec.names.labels(), template, { metadata: { annotations } });
  return spec.certificateAuthorities[which].isOwned ? metadata : { ...metadata, ownerReferences: [] };
}

function changeCaStep(
  view: ClusterView,
  which: CaName,
  text: string,
  ca: CertificateAuthority | undefined,
  make?: 'first' | 'renewed' | 'next',
): Step {
  const metadata = secretMetadata(view, which, view.spec.names.ca(which).state);
  return stepWithEvent('CertificateAuthority', text.replace('CA', `${which} CA`), {
    type: 'ca',
    which,
    metadata,
    ca,
    ...(make && { make }),
  });
}

/**
 * Creates or adopts each CA, and publishes it in Strimzi's key Secret and certificate Secret. It also starts a renewal
 * when one is due.
 */
export function* maintainCas(view: ClusterView): Phase {
  for (const which of CA_NAMES) {
    const { state, given } = view.observed.certificateAuthorities[which];
    const { isGenerated, renewalMs } = view.spec.certificateAuthorities[which];
    const { key, certificate } = view.spec.names.ca(which);
    if (given === undefined && !isGenerated)
      yield wait(
        'MissingCertificateAuthority',
        `The ${which} CA needs ca.key in the Secret ${key}, and the certificate of that key as ca.crt in the Secret ${certificate}.`,
      );
    yield* relabel(view, secretMetadata(view, which, view.spec.names.ca(which).state));

    if (state === undefined) {
      const generation = (name: string, part: string) =>
        Number(annotationOf(find(view.observed, SECRET, name), `strimzi.io/ca-${part}-generation`) ?? 0);
      const generations = {
        certificateGeneration: generation(certificate, 'cert'),
        keyGeneration: generation(key, 'key'),
      };
      if (given !== undefined)
        yield changeCaStep(view, which, 'Adopt the CA', { current: given, old: [], ...generations });
      else if (isGenerated) yield changeCaStep(view, which, 'Create the CA', undefined, 'first');
    } else if (isGenerated) {
      yield* publish(view, which, state);
      yield* renew(view, which, state);
    } else if (given !== undefined && given.pem !== (state.next ?? state.current).pem) {
      yield changeCaStep(view, which, 'Trust the new CA', { ...state, next: given });
    } else if (state.current.notAfterMs - view.observed.nowMs < renewalMs) {
      yield warn(
        'CertificateAuthorityExpiring',
        `Your ${which} CA expires at ${new Date(state.current.notAfterMs).toISOString()}. Put a new one into ${key} and ${certificate}.`,
      );
    }
  }
}

function* publish(view: ClusterView, which: CaName, state: CertificateAuthority): Phase {
  const { names, kafka, resource } = view.spec;
  const { key, certificate } = names.ca(which);
  const bundle = trustBundleOf(state);
  const existing = find(view.observed, SECRET, certificate);
  const annotations = {
    'strimzi.io/ca-cert-generation': String(state.certificateGeneration),
    [CONTENT]: digestOf(existing?.data?.['ca.p12']),
  };

  const metadata = secretMetadata(
    view,
    which,
    certificate,
    annotations,
    which === 'cluster' ? kafka.template?.clusterCaCert : undefined,
  );

  // The PKCS #12 truststore differs on every write because of its random salt, so it is compared with its digest.
  const wanted = withOwnership(rendered(SECRET, metadata, { data: existing?.data }).object, resource);
  if (existing === undefined || secretText(existing, 'ca.crt') !== bundle || !isUpToDate(existing, wanted))
    yield step(`Write the Secret ${certificate}`, { type: 'publish', metadata, bundle });
  const ofKey = secretMetadata(view, which, key, { 'strimzi.io/ca-key-generation': String(state.keyGeneration) });
  const published = rendered(SECRET, ofKey, { data: secretData({ 'ca.key': state.current.key }) });

  // The operator's own former key has a lower generation.
  const found = find(view.observed, SECRET, key);
  const isRestored =
    Number(annotationOf(found, 'strimzi.io/ca-key-generation') ?? 0) >= state.keyGeneration &&
    ![undefined, state.current.key].includes(secretText(found, 'ca.key'));
  if (!isRestored) return yield* applySteps(view, [published]);
  yield stepWithEvent(
    'SecretOverwritten',
    `Replace the key in the Secret ${key} with the one that the cluster uses. To change the CA, see "Recovery" in the manual`,
    { type: 'apply', ...published },
  );
}

function* renew(view: ClusterView, which: CaName, state: CertificateAuthority): Phase {
  const { key, certificate } = view.spec.names.ca(which);
  const { renewalMs, replacesKey } = view.spec.certificateAuthorities[which];
  const begin = (isReplaced: boolean, ca: CertificateAuthority) =>
    isReplaced
      ? changeCaStep(view, which, 'Trust a new key of the CA', ca, 'next')
      : changeCaStep(view, which, 'Renew the certificate of the CA', ca, 'renewed');

  for (const [name, annotation] of [
    [key, FORCE_REPLACE],
    [certificate, FORCE_RENEW],
  ] as const) {
    const secret = find(view.observed, SECRET, name);
    if (secret === undefined || !isAnnotated(secret, annotation)) continue;

    if (state.forcedBy === annotation)
      yield step(`Remove ${annotation} from ${name}`, {
        type: 'annotate',
        kind: SECRET,
        object: secret,
        annotations: { [annotation]: null },
      });
    else if (state.next === undefined && state.forcedBy === undefined)
      yield begin(annotation === FORCE_REPLACE, { ...state, forcedBy: annotation });

    if (state.forcedBy === annotation) return;
  }

  if (state.forcedBy !== undefined)
    yield {
      ...changeCaStep(view, which, 'Finish the forced change of the CA', { ...state, forcedBy: undefined }),
      reason: undefined,
    };

  if (state.next === undefined && isRenewalDue(view, state.current.notAfterMs, renewalMs))
    yield begin(replacesKey, state);
}

/**
 * Takes the second and the third step of a CA key replacement (see the top of this file). Each step waits until all
 * nodes have loaded the result of the previous step.
 */
export function* advanceCaReplacement(view: ClusterView): Phase {
  const { spec, clusterState, observed } = view;
  const late = clusterState.nodes.filter((node) => node.roles.length > 0 && !usesNewestCertificate(view, node));
  // Pods that are not ready are left out here, because `roll` already reports them.
  const ready = late.filter((node) => isReady(podOf(view, node)));

  // A pod can be Ready and still not respond: Kubernetes needs most of a minute to notice that its host is gone.
  const silent = ready.filter(({ id }) => observed.serials.get(id) === '');
  for (const node of silent)
    yield progress('Pods', `The pod ${spec.names.pod(node)} does not respond.`, REQUEST_GRACE_MS);
  const named = ready.filter((node) => !silent.includes(node)).map((node) => spec.names.pod(node));
  if (named.length > 0)
    yield progress('Certificates', `Waiting for ${named.join(', ')} to use the newest certificates.`);
  if (late.length > 0) return;

  for (const which of CA_NAMES) {
    const { state } = observed.certificateAuthorities[which];
    if (state === undefined) continue;

    const { current, next, old, keyGeneration, certificateGeneration } = state;
    if (next !== undefined) {
      const replaced = { pem: current.pem, notAfterMs: current.notAfterMs, replacedMs: observed.nowMs };
      const generations = { keyGeneration: keyGeneration + 1, certificateGeneration: certificateGeneration + 1 };
      yield changeCaStep(view, which, 'Use the new key of the CA', {
        ...state,
        ...generations,
        current: next,
        next: undefined,
        old: [replaced, ...old],
      });
      continue;
    }

    // The operator cannot see when all clients have loaded their new certificates, so the old clients CA stays trusted
    // for the whole renewal period.
    const hasGrace = which === 'clients' && !isAnnotated(spec.resource, DROP_OLD);
    const kept = old.filter(
      (one) =>
        hasGrace &&
        observed.nowMs < Math.min(one.notAfterMs, one.replacedMs + spec.certificateAuthorities[which].renewalMs),
    );
    if (kept.length < old.length)
      yield changeCaStep(view, which, 'Stop trusting the old key of the CA', { ...state, old: kept });
  }
}
