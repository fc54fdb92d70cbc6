export { version } from '@gaios/sm-base/internal';
