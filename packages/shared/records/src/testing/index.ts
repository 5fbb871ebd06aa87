export { type OldMessage, oldMessage, oldWrapper } from './old-messages.ts';
