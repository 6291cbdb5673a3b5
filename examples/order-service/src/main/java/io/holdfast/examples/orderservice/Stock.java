package io.holdfast.examples.orderservice;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.FencingToken;
import java.io.Serial;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * The stock of each article. An order reads the stock, waits for a price check, and writes the
 * remaining number. Only the lock prevents two orders from selling the same piece, and only fencing
 * rejects a process that was paused for longer than its lease.
 */
@Service
class Stock {

  private final JdbcClient database;
  private final PriceCheck priceCheck;
  private final String process;

  Stock(
      JdbcClient database,
      PriceCheck priceCheck,
      @Value("${spring.application.name}") String process) {
    this.database = database;
    this.priceCheck = priceCheck;
    this.process = process;
  }

  /**
   * Sells an article.
   *
   * @param article the name of the article
   * @param pieces the number of pieces
   * @param token filled in by the lock, only for the web page to show; callers pass null
   * @return whether there were enough pieces in stock
   */
  @DistributedLock(name = "stock", key = "#{#article}", fenced = true)
  @Transactional
  public boolean order(String article, int pieces, @Nullable FencingToken token) {
    int left = left(article);
    if (left < pieces) {
      return false;
    }
    priceCheck.run();
    write(article, left - pieces);
    database
        .sql("INSERT INTO orders (article, pieces, process, fence) VALUES (?, ?, ?, ?)")
        .params(article, pieces, process, fence(token))
        .update();
    return true;
  }

  /**
   * Adds pieces to the stock.
   *
   * @param article the name of the article
   * @param pieces the number of pieces
   */
  @DistributedLock(name = "stock", key = "#{#article}", fenced = true)
  @Transactional
  public void deliver(String article, int pieces) {
    write(article, left(article) + pieces);
    database
        .sql("UPDATE stock SET delivered = delivered + ? WHERE article = ?")
        .params(pieces, article)
        .update();
  }

  private int left(String article) {
    return database
        .sql("SELECT pieces FROM stock WHERE article = ?")
        .param(article)
        .query(Integer.class)
        .optional()
        .orElseThrow(() -> new NoSuchArticleException(article));
  }

  private void write(String article, int pieces) {
    database.sql("UPDATE stock SET pieces = ? WHERE article = ?").params(pieces, article).update();
  }

  /** Returns zero if locks are disabled, because then no token is filled in. */
  private static long fence(@Nullable FencingToken token) {
    return token == null ? 0 : token.value();
  }

  /** The article does not exist. */
  @ResponseStatus(HttpStatus.NOT_FOUND)
  static final class NoSuchArticleException extends RuntimeException {

    @Serial private static final long serialVersionUID = 1;

    NoSuchArticleException(String article) {
      super("There is no article " + article);
    }
  }
}
