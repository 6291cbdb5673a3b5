package io.holdfast.server.cluster.bus;

import io.holdfast.server.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Encodes messages of the cluster bus. */
public final class MessageEncoder {

  private MessageEncoder() {}

  /** Encodes a message in the format of {@link Layout}. */
  public static byte[] encode(Message message) {
    ByteBuffer out = ByteBuffer.allocate(Layout.BODY + lengthOf(message.body()));
    header(out, message);
    body(out, message.body());
    return out.array();
  }

  private static int lengthOf(Message.Body body) {
    return switch (body) {
      case Message.Gossip gossip ->
          gossip.rumours().size() * Layout.RUMOUR
              + lengthOfExtension(gossip.hostname())
              + (gossip.shard().isEmpty() ? 0 : Layout.EXTENSION + Layout.ID);
      case Message.Failure _ -> Layout.ID;
      case Message.Publication publication ->
          2 * Integer.BYTES + publication.channel().length() + publication.message().length();
      case Message.Update _ -> Long.BYTES + Layout.ID + Layout.SLOTS;
      default -> 0;
    };
  }

  /**
   * Returns the length of an extension, or zero if there is none. Its content ends with a zero byte
   * and is padded to a multiple of 8.
   */
  private static int lengthOfExtension(String hostname) {
    return hostname.isEmpty() ? 0 : Layout.EXTENSION + (hostname.length() / 8 + 1) * 8;
  }

  private static int countExtensions(Message.Gossip gossip) {
    return (gossip.hostname().isEmpty() ? 0 : 1) + (gossip.shard().isEmpty() ? 0 : 1);
  }

  private static void header(ByteBuffer out, Message message) {
    Header header = message.header();
    Header.Sender sender = header.sender();
    NodeAddress address = sender.address();
    Message.Gossip gossip = message.body() instanceof Message.Gossip body ? body : null;
    out.putInt(Layout.SIGNATURE).putInt(out.capacity()).putShort((short) Layout.VERSION);
    out.putShort((short) address.port()).putShort((short) message.type().number());
    out.putShort((short) (gossip == null ? 0 : gossip.rumours().size()));
    out.putLong(header.currentEpoch()).putLong(header.claim().configEpoch());
    out.putLong(sender.offset());
    text(out, sender.id(), Layout.ID);
    slots(out, header.claim().slots());
    text(out, sender.master(), Layout.ID);
    text(out, address.ip(), Layout.IP);
    out.putShort((short) (gossip == null ? 0 : countExtensions(gossip)));
    out.put(new byte[Layout.UNUSED]);
    out.putShort((short) address.plainPort()).putShort((short) address.busPort());
    out.putShort(NodeFlag.bits(sender.flags())).put((byte) (header.isOk() ? 0 : 1));
    out.put(Header.Flag.bits(header.marks())).putShort((short) 0);
  }

  private static void body(ByteBuffer out, Message.Body body) {
    if (body instanceof Message.Gossip gossip) {
      gossip.rumours().forEach(rumour -> rumour(out, rumour));
      if (!gossip.hostname().isEmpty()) {
        int length = lengthOfExtension(gossip.hostname());
        out.putInt(length).putInt(Layout.HOSTNAME << 16);
        text(out, gossip.hostname(), length - Layout.EXTENSION);
      }
      if (!gossip.shard().isEmpty()) {
        out.putInt(Layout.EXTENSION + Layout.ID).putInt(Layout.SHARD << 16);
        text(out, gossip.shard(), Layout.ID);
      }
    } else if (body instanceof Message.Failure failure) {
      text(out, failure.id(), Layout.ID);
    } else if (body instanceof Message.Publication publication) {
      Bytes channel = publication.channel();
      Bytes message = publication.message();
      out.putInt(channel.length()).putInt(message.length());
      out.put(channel.array()).put(message.array());
    } else if (body instanceof Message.Update update) {
      out.putLong(update.claim().configEpoch());
      text(out, update.id(), Layout.ID);
      slots(out, update.claim().slots());
    }
  }

  private static void rumour(ByteBuffer out, GossipEntry rumour) {
    text(out, rumour.id(), Layout.ID);
    out.putInt((int) rumour.pingSentSeconds()).putInt((int) rumour.pongReceivedSeconds());
    text(out, rumour.address().ip(), Layout.IP);
    out.putShort((short) rumour.address().port()).putShort((short) rumour.address().busPort());
    out.putShort(NodeFlag.bits(rumour.flags()));
    out.putShort((short) rumour.address().plainPort()).putShort((short) 0);
  }

  /** Writes a text, padded with zero bytes to a fixed length. */
  private static void text(ByteBuffer out, @Nullable String text, int length) {
    byte[] field = new byte[length];
    if (text != null) {
      byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
      System.arraycopy(bytes, 0, field, 0, Math.min(bytes.length, length));
    }
    out.put(field);
  }

  private static void slots(ByteBuffer out, BitSet slots) {
    byte[] bytes = slots.toByteArray(); // The lowest bit of each byte is the lowest slot.
    out.put(bytes).put(new byte[Layout.SLOTS - bytes.length]);
  }
}
