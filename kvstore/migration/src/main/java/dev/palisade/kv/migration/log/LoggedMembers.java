package dev.palisade.kv.migration.log;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.proto.etcd.log.LoggedRequest;
import dev.palisade.proto.etcd.log.MemberChange;
import dev.palisade.proto.etcd.log.SnapFile;
import dev.palisade.proto.etcd.log.V2Request;
import dev.palisade.proto.etcd.log.WalEntry;
import dev.palisade.proto.etcd.takeover.FormerMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The members as etcd's newest .snap file and the entries after it name them. The bucket of members
 * in the database will not do: a restore by etcd 3.4 leaves the old cluster's members in it, and
 * some releases of 3.5 leave promoted members there as learners.
 */
final class LoggedMembers {
  private static final int MOST_MEMBERS = 1_000;
  private static final int MOST_MEMBER_BYTES = 1 << 14;
  private static final int MOST_SNAP_BYTES = 2 << 20;
  private static final Pattern ATTRIBUTES =
      Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

  private final TreeMap<Long, FormerMember> members = new TreeMap<>(Long::compareUnsigned);

  /** Learners beside another one, which etcd accepts or not by a flag, until they show up. */
  private final Set<Long> doubtful = new HashSet<>();

  /** All but the learners that never started: those have no vote, and nobody can wait for them. */
  List<FormerMember> all() {
    return members.values().stream()
        .filter(each -> !each.getLearner() || !each.getName().isEmpty())
        .toList();
  }

  void load(Path snapFile) throws IOException {
    if (Files.size(snapFile) > MOST_SNAP_BYTES) {
      throw new V2DataException(snapFile + " is too large to hold only members");
    }
    try {
      SnapFile file = SnapFile.parseFrom(Files.readAllBytes(snapFile));
      if (file.getCrc() != EtcdLog.crcOf(file.getContent())) {
        throw new IOException(snapFile + " is damaged: the checksum does not match");
      }
      JsonObject store =
          parse(SnapFile.Content.parseFrom(file.getContent()).getJson().toStringUtf8());
      JsonObject root = objectAt(store, "Root", "Children");
      if (!objectAt(root, "1", "Children").isEmpty()) {
        throw new V2DataException("in " + snapFile);
      }
      JsonObject listed = objectAt(root, "0", "Children", "members", "Children");
      for (String id : listed.keySet()) {
        JsonObject parts = objectAt(listed, id, "Children");
        FormerMember member =
            memberOf(Long.parseUnsignedLong(id, 16), valueOf(parts, "raftAttributes"));
        put(member.toBuilder().setName(textOf(valueOf(parts, "attributes").get("name"))).build());
      }
    } catch (InvalidProtocolBufferException | JsonParseException | NumberFormatException e) {
      throw new IOException(snapFile + " is damaged: " + e.getMessage(), e);
    }
  }

  void apply(WalEntry entry) throws IOException {
    try {
      if (entry.getType() == 1) {
        change(MemberChange.parseFrom(entry.getData()));
      } else if (entry.getType() != 0) {
        throw new InvalidProtocolBufferException("unknown type " + entry.getType());
      } else if (EtcdLog.requestOf(entry) instanceof LoggedRequest request) {
        if (request.hasPublication()) {
          name(
              request.getPublication().getMember(),
              request.getPublication().getAttributes().getName());
        }
      } else if (!entry.getData().isEmpty()) {
        V2Request outer = V2Request.parseFrom(entry.getData());
        boolean isNested = !outer.getMethod().toStringUtf8().matches("[A-Z]+");
        applyV2(isNested ? V2Request.parseFrom(outer.getMethod()) : outer, entry.getIndex());
      }
    } catch (InvalidProtocolBufferException | JsonParseException e) {
      throw new IOException(
          "entry %d of etcd's log is unreadable: %s".formatted(entry.getIndex(), e.getMessage()),
          e);
    }
  }

  private void applyV2(V2Request request, long index) throws IOException {
    if (!List.of("PUT", "POST").contains(request.getMethod().toStringUtf8())) {
      return;
    }
    String path = request.getPath().toStringUtf8();
    Matcher attributes = ATTRIBUTES.matcher(path);
    if (attributes.matches()) {
      name(
          Long.parseUnsignedLong(attributes.group(1), 16),
          textOf(parseMember(request.getValue()).get("name")));
    } else if (path.startsWith("/1/")) {
      throw new V2DataException("in entry " + index + " of its log");
    }
  }

  private void name(long id, String name) throws IOException {
    FormerMember known = members.get(id);
    if (known != null) {
      put(known.toBuilder().setName(name).build());
      doubtful.remove(id);
    }
  }

  /** etcd checks a change only when it applies it, so the log also has those that it refused. */
  private void change(MemberChange change) throws IOException {
    long id = change.getMember();
    FormerMember known = members.get(id);
    JsonObject json = parseMember(change.getJson());
    FormerMember given = memberOf(id, json);
    switch (change.getKind()) {
      case REMOVE -> {
        members.remove(id);
        doubtful.remove(id);
      }
      case UPDATE -> {
        if (known != null && hasFreeUrls(given)) {
          // etcd also overwrites its note that the member is a learner, but gives it no vote.
          put(known.toBuilder().clearPeerUrls().addAllPeerUrls(given.getPeerUrlsList()).build());
        }
      }
      case ADD, ADD_LEARNER -> {
        boolean promotes = textOf(json.get("isPromote")).equals("true");
        if (promotes && known != null) {
          put(known.toBuilder().setLearner(false).build());
          doubtful.remove(id);
        } else if (!promotes && known == null && hasFreeUrls(given)) {
          if (given.getLearner() && members.values().stream().anyMatch(FormerMember::getLearner)) {
            doubtful.add(id);
          }
          put(given);
        }
      }
      case UNRECOGNIZED -> throw new InvalidProtocolBufferException("unknown change of members");
    }
  }

  private boolean hasFreeUrls(FormerMember member) {
    return members.values().stream()
        .filter(other -> other.getId() != member.getId() && !doubtful.contains(other.getId()))
        .allMatch(other -> Collections.disjoint(other.getPeerUrlsList(), member.getPeerUrlsList()));
  }

  private void put(FormerMember member) throws IOException {
    members.put(member.getId(), member);
    if (members.size() > MOST_MEMBERS || member.getSerializedSize() > MOST_MEMBER_BYTES) {
      throw new IOException(
          "etcd's log has more than %,d members, or one of more than %,d bytes"
              .formatted(MOST_MEMBERS, MOST_MEMBER_BYTES));
    }
  }

  private static FormerMember memberOf(long id, JsonObject json) {
    FormerMember.Builder member =
        FormerMember.newBuilder()
            .setId(id)
            .setName(textOf(json.get("name")))
            .setLearner(textOf(json.get("isLearner")).equals("true"));
    if (json.get("peerURLs") instanceof JsonArray urls) {
      urls.forEach(url -> member.addPeerUrls(textOf(url)));
    }
    return member.build();
  }

  private static JsonObject valueOf(JsonObject children, String name) {
    return parse(textOf(objectAt(children, name).get("Value")));
  }

  private static JsonObject parseMember(ByteString json) {
    if (json.size() > MOST_MEMBER_BYTES) {
      throw new JsonParseException("a member has " + json.size() + " bytes");
    }
    return parse(json.toStringUtf8());
  }

  private static JsonObject parse(String json) {
    return JsonParser.parseString(json) instanceof JsonObject object ? object : new JsonObject();
  }

  /** Go writes null for an empty map. */
  private static JsonObject objectAt(JsonObject root, String... path) {
    JsonObject found = root;
    for (String name : path) {
      found = found.get(name) instanceof JsonObject child ? child : new JsonObject();
    }
    return found;
  }

  private static String textOf(@Nullable JsonElement value) {
    return value != null && value.isJsonPrimitive() ? value.getAsString() : "";
  }
}
