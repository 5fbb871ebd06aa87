/**
 * Debezium settings for which only some values are supported. A setting's help text is also the error message for its
 * unsupported values.
 */
import { setting } from '@skarab/connector';

const limited = (reason: string, allowed: RegExp) =>
  setting.string(reason, {
    default: null,
    importance: 'LOW',
    check: (text) => (allowed.test(text) ? undefined : reason),
  });

export const unsupportedSettings = {
  converters: limited('Custom converters are Java classes, which cannot run here. Use a transform.', /^$/),
  'notification.enabled.channels': limited(
    "The only channel for notifications is log. The worker's log always has the progress of snapshots.",
    /^(log)?$/,
  ),
  'database.sslfactory': limited(
    'Java classes for TLS cannot run here. Use database.sslmode and database.sslrootcert.',
    /^(org\.postgresql\.ssl\.(jdbc4\.)?(LibPQ|DefaultJavaSSL|NonValidating)Factory)?$/,
  ),
  'database.connection.factory.class': limited(
    'Java classes for authentication cannot run here. Use database.password or a certificate.',
    /^$/,
  ),
  'snapshot.query.mode': limited(
    'The only mode is select_all. Use snapshot.select.statement.overrides for other queries.',
    /^select_all$/i,
  ),
  'sourceinfo.struct.maker': limited(
    "The field source always has Debezium's usual form.",
    /\.PostgresSourceInfoStructMaker$/,
  ),
  'transaction.metadata.factory': limited(
    "Transaction metadata always has Debezium's usual form.",
    /\.DefaultTransactionMetadataFactory$/,
  ),
  'openlineage.integration.enabled': limited('OpenLineage is not supported.', /^false$/i),
};
