/** Carries out the actions of a `Step` that `decide` has returned. */
import { CA_STATE_KEY, type CertificateAuthority } from '../../core/cluster/certificate-authority.ts';
import { CONTENT, NOT_AFTER, SERIAL } from '../../core/cluster/decide/certificates.ts';
import type { Action, CertificateAction } from '../../core/cluster/decide/step.ts';
import { Names, ORGANIZATION } from '../../core/cluster/names.ts';
import { IMAGE, imageOf } from '../../core/cluster/pods.ts';
import { NODE_KEY_FILE } from '../../core/cluster/render/node-config.ts';
import type { KafkaResource } from '../../core/cluster/resources.ts';
import { buildCaPolicy } from '../../core/cluster/spec/cluster-spec.ts';
import { POD, type Pod, SECRET } from '../../core/kinds.ts';
import { digestOf, formatTimestamp, labelOf, type ObjectMeta } from '../../core/objects.ts';
import { CLUSTER_LABEL, checkOwner } from '../../core/ownership.ts';
import { secretData, secretText } from '../../core/secrets.ts';
import type { ReconcileContext } from '../../host/controller.ts';

/**
 * Performs one action. Resolves with true if it was a request to Kafka, and with false if it went to Kubernetes.
 *
 * @throws InvalidResourceError
 * @throws ApiError
 * @throws KafkaError
 */
export async function perform(action: Action, resource: KafkaResource, context: ReconcileContext): Promise<boolean> {
  const { objects } = context;
  context.signal.throwIfAborted();

  switch (action.type) {
    case 'apply':
      await objects.apply(action.kind, action.object, resource);
      return false;
    case 'create':
      await createPod(action.object, resource, context);
      return false;
    case 'delete':
      await objects.delete(action.kind, action.object);
      return false;
    case 'annotate':
      // The UID makes the patch fail if the object has been replaced by a newer one with the same name.
      await objects.patch(action.kind, action.object, {
        metadata: { uid: action.object.metadata.uid, annotations: action.annotations },
      });
      return false;
    case 'ca':
    case 'publish':
    case 'certify': {
      const { metadata, values } = await buildSecret(action, resource, context);
      await objects.apply(SECRET, { apiVersion: 'v1', kind: 'Secret', metadata, data: secretData(values) }, resource);
      return false;
    }
    default:
      await context.nodes(resource.metadata.name).perform(action);
      return true;
  }
}

async function createPod(pod: Pod, resource: KafkaResource, { objects, namespace }: ReconcileContext): Promise<void> {
  const existing = await objects.fetch(POD, namespace, pod.metadata.name);
  if (existing !== undefined) checkOwner(existing, resource);
  // A pod that has lost the cluster label is missing only from the cache.
  if (existing !== undefined && labelOf(existing, CLUSTER_LABEL) === undefined) {
    await objects.patch(POD, existing, { metadata: { labels: { [CLUSTER_LABEL]: resource.metadata.name } } });
    return;
  }

  // An admission webhook may replace the image, such as by that of a mirror. That is no reason for a restart.
  const created = await objects.create(POD, pod);
  if (imageOf(created) !== imageOf(pod))
    await objects.patch(POD, created, { metadata: { annotations: { [IMAGE]: imageOf(created) } } });
}

async function buildSecret(
  action: CertificateAction,
  resource: KafkaResource,
  context: ReconcileContext,
): Promise<{ metadata: ObjectMeta; values: Record<string, string | Uint8Array> }> {
  const { pki, objects, namespace } = context;
  const { metadata } = action;
  if (action.type === 'ca')
    return { metadata, values: { [CA_STATE_KEY]: JSON.stringify(await generateCaChange(action, resource, context)) } };
  if (action.type === 'publish') {
    // Keep the truststore password, because clients may have it in their configuration.
    const password = secretText(objects.get(SECRET, namespace, metadata.name), 'ca.password') ?? pki.password();
    const store = pki.trustStore(action.bundle, password);
    return {
      metadata: {
        ...metadata,
        annotations: { ...metadata.annotations, [CONTENT]: digestOf(store.toString('base64')) },
      },
      values: { 'ca.crt': action.bundle, 'ca.p12': store, 'ca.password': password },
    };
  }

  const commonName = new Names(namespace, resource.metadata.name).component;
  const { validityMs } = buildCaPolicy(resource.spec?.clusterCa);
  const { key, chain, serial, notAfterMs } = await pki.issue(action.signer, {
    commonName,
    organization: ORGANIZATION,
    hosts: action.hosts,
    validityMs,
  });
  const annotations = {
    ...metadata.annotations,
    [SERIAL]: serial,
    [NOT_AFTER]: formatTimestamp(notAfterMs),
    [CONTENT]: digestOf(chain),
  };

  const values = {
    ...action.files,
    [NODE_KEY_FILE]: `${key}${chain}`,
    [`${metadata.name}.key`]: key,
    [`${metadata.name}.crt`]: chain,
  };
  return { metadata: { ...metadata, annotations }, values };
}

async function generateCaChange(
  { which, ca, make }: CertificateAction & { type: 'ca' },
  resource: KafkaResource,
  { pki }: ReconcileContext,
): Promise<CertificateAuthority> {
  const { validityMs } = buildCaPolicy(resource.spec?.[`${which}Ca`]);
  const subject = (generation: number) => ({ commonName: `${which}-ca v${generation}`, organization: ORGANIZATION });
  if (ca === undefined)
    return {
      current: await pki.newSigner(subject(0), validityMs),
      old: [],
      certificateGeneration: 0,
      keyGeneration: 0,
    };

  const { current, keyGeneration, certificateGeneration } = ca;
  if (make === 'renewed')
    return { ...ca, current: pki.renew(current, validityMs), certificateGeneration: certificateGeneration + 1 };
  if (make === 'next')
    return {
      ...ca,
      next: await pki.newSigner(subject(keyGeneration + 1), validityMs, which === 'cluster' ? current : undefined),
    };

  return ca;
}
