export * from './dial-peer.ts';
