package org.larchmq.samples.spring;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API. */
@NullMarked
@RestController
@RequestMapping("/orders/{id}")
class OrderController {
    private final Orders orders;
    private final History history;

    OrderController(Orders orders, History history) {
        this.orders = orders;
        this.history = history;
    }

    @PostMapping
    @ResponseStatus(HttpStatus.CREATED)
    void place(@PathVariable long id, @RequestParam int quantity) {
        orders.place(id, quantity);
    }

    @GetMapping
    List<History.Event> events(@PathVariable long id) {
        return history.of(id);
    }

    @ExceptionHandler
    ProblemDetail rejected(DataIntegrityViolationException failure) {
        return failure instanceof DuplicateKeyException
                ? ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "The order already exists.")
                : ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, "The quantity must be positive.");
    }
}
