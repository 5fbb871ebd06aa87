export { OtlpExporter } from './otlp-exporter.ts';
export { SpanQueue, type TraceSettings } from './span-queue.ts';
export { type TraceContext, Tracer } from './tracer.ts';
