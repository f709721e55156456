package dev.palisade.kv.server;

import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.kv.EtcdKv;
import dev.palisade.kv.etcd.lease.EtcdLeases;
import dev.palisade.kv.etcd.lock.EtcdElections;
import dev.palisade.kv.etcd.lock.EtcdLocks;
import dev.palisade.kv.etcd.watch.EtcdWatches;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.EtcdAccess;
import dev.palisade.kv.server.port.EtcdPort;
import dev.palisade.kv.server.port.Passwords;
import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.List;

/** The services of etcd's API, and the guard that identifies their callers. */
record EtcdServices(EtcdNode node, AccessGuard access, Passwords passwords) {
  EtcdPort.Served served(EtcdOperations operations) {
    EtcdAccess callers = new EtcdAccess(access, node, passwords);
    List<BindableService> services = new ArrayList<>(operations.services(node));
    services.add(callers.service());
    services.add(new EtcdKv(node));
    services.add(new EtcdLeases(node));
    services.add(new EtcdWatches(node));
    services.add(new EtcdLocks(node));
    services.add(new EtcdElections(node));

    return new EtcdPort.Served(services, callers, operations.probes(node));
  }
}
