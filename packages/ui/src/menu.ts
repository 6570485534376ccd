import {
  ArrowRightLeft,
  Boxes,
  Database,
  DoorOpen,
  FileCog,
  FolderTree,
  Handshake,
  HeartPulse,
  type IconNode,
  KeyRound,
  LayoutDashboard,
  Lock,
  Network,
  Radio,
  Server,
  Settings,
  ShieldCheck,
  Waypoints,
} from 'lucide';

export interface MenuItem {
  /** The first segment of the page's address after the datacenter. */
  readonly section: string;
  readonly name: string;
  readonly icon: IconNode;
}

/** The groups of the menu under their headings. The first has none. */
export const MENU: Readonly<Record<string, readonly MenuItem[]>> = {
  '': [{ section: 'overview', name: 'Overview', icon: LayoutDashboard }],
  Catalog: [
    { section: 'services', name: 'Services', icon: Boxes },
    { section: 'nodes', name: 'Nodes', icon: Server },
    { section: 'checks', name: 'Checks', icon: HeartPulse },
    { section: 'kv', name: 'Key/Value', icon: FolderTree },
    { section: 'sessions', name: 'Sessions and locks', icon: Lock },
  ],
  Mesh: [
    { section: 'topology', name: 'Topology', icon: Waypoints },
    { section: 'intentions', name: 'Intentions', icon: ArrowRightLeft },
    { section: 'config', name: 'Config entries', icon: FileCog },
    { section: 'gateways', name: 'Gateways', icon: DoorOpen },
    { section: 'peers', name: 'Peers', icon: Handshake },
    { section: 'ca', name: 'Certificate authority', icon: ShieldCheck },
  ],
  Cluster: [
    { section: 'servers', name: 'Servers', icon: Database },
    { section: 'members', name: 'Members', icon: Network },
    { section: 'events', name: 'Events', icon: Radio },
    { section: 'acls', name: 'Access control', icon: KeyRound },
  ],
};

export const SETTINGS: MenuItem = { section: 'settings', name: 'Settings', icon: Settings };
