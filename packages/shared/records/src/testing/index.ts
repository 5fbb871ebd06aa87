export { oldMessage, oldWrapper } from './old-messages.ts';
