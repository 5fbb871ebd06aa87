/** The connector that posts records to an HTTP endpoint. Source: Aiven's http-connector-for-apache-kafka. */
import { loadTls } from '@skarab/connect-plugins/http';
import { ConfigError, defineSink } from '@skarab/connector';
import { Endpoint } from './endpoint.ts';
import { HttpTask } from './http-task.ts';
import { findProblems, settings } from './settings.ts';

/** Posts each record, or each batch of records, at least once and in the order of its partition. */
export const httpSink = defineSink({
  className: 'io.aiven.kafka.connect.http.HttpSinkConnector',
  taskClass: 'io.aiven.kafka.connect.http.HttpSinkTask',
  settings,
  async validate(context) {
    try {
      await loadTls('http.', context.settings);
      return findProblems(context);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return [...findProblems(context), { setting: `http.${error.option}`, message: error.message }];
    }
  },
  alterOffsets: () => true,
  async start(context) {
    const [problem] = findProblems(context);
    if (problem !== undefined) throw new ConfigError(problem.setting, '[hidden]', problem.message);
    return new HttpTask(context, await Endpoint.open(context));
  },
});
