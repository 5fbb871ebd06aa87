export { OtlpExporter } from './otlp-exporter.ts';
export { SpanQueue, type TraceSettings } from './span-queue.ts';
export { Tracer } from './tracer.ts';
